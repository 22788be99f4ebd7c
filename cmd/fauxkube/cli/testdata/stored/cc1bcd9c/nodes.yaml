# The nodes that fauxkube fit has found. --cluster takes this file.
cluster:
  from: cluster.json
