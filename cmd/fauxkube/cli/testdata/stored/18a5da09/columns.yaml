header: [title, queued_at, took, asked_for, size, processors, room, cards, part, accepts, group, rank]
dates: day-first
name: title
submit: queued_at
duration: {column: took, unit: ms}
estimate: {column: asked_for, unit: min}
members: size
cpus: {column: processors, unit: milli}
memory: {column: room, unit: MiB}
gpus: {column: cards, total: true}
gpuShare: {column: part, unit: percent}
gpuModels: accepts
queue: group
priority: rank
