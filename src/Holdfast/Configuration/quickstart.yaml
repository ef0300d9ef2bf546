# What `holdfast serve` uses when it is given no file.
service_name: holdfast
listen_address: 127.0.0.1
listen_port: 8080
