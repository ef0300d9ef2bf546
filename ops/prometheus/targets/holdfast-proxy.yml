# Every proxy's admin listener (admin.listen_address, admin.listen_port), such as "127.0.0.1:8090".
- targets: []
