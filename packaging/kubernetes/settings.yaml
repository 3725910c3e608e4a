# What all pods have in common. The secret heliosdb is made by hand, so that it lies in no file.
apiVersion: v1
kind: ConfigMap
metadata:
  name: heliosdb
data:
  # The servers of group 0. The names hold in any namespace.
  METADATA: heliosdb-metadata-0.heliosdb-metadata:7432,heliosdb-metadata-1.heliosdb-metadata:7432,heliosdb-metadata-2.heliosdb-metadata:7432
