operators:
- owner: Database.example.com
  majority: false
  replace: nodeNotReady
  primary: {labels: [role], values: [primary], replica: replica, clusterLabel: cluster, onCordon: switch}
  says: its operator promotes a replica
- labels: {app: agent}
  perNode: true
  replace: terminating
- namespace: batch-*
  finite: true
