spec: {podPreemptionPolicy: {disableResizePreemption: [example.com/a]}}
