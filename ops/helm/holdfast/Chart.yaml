apiVersion: v2
name: holdfast
description: A session store for HTTP and Redis clients, on a volume, PostgreSQL or Cassandra
type: application
# Both are the VersionPrefix of Directory.Build.props.
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.21.0-0"
