datacenter = "dc1"
node_name = "c2"
data_dir = "/opt/consul"
server = true
bootstrap_expect = 3
encrypt = "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s="
bind_addr = "10.20.0.32"
retry_join = ["10.20.0.31", "10.20.0.32", "10.20.0.33"]
