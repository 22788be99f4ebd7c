spec: {drivers: [{name: disks.example.com, nodeID: i-1, topologyKeys: [zone], allocatable: {count: 4}}]}
status: {storageHealth: [{name: disks.example.com, healthConditions: [{status: StorageDegraded, reason: Slow, message: text, accessMode: ReadWriteOnce, volumeMode: Block, lastTransitionTime: "2001-01-01T00:00:00Z"}]}]}
