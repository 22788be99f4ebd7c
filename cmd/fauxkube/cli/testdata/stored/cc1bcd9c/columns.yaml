name: title
submit: at
duration: {column: took, unit: s}
members: size
gpus: cards
queue: team
checkpointInterval: {column: every, unit: s}
checkpointCost: {column: save, unit: s}
restartCost: {column: load, unit: s}
slowdownAcrossNodes: far
slowdownAcrossLabel: {column: further, label: kubernetes.io/hostname}
