apiVersion: v2
name: holdfast
description: A session store for HTTP and Redis clients, on a volume, PostgreSQL or Cassandra
type: application
# The version of the chart. That of Holdfast comes with the value 'image'.
version: 0.1.0
kubeVersion: ">=1.21.0-0"
