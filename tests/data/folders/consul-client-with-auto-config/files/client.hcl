data_dir = "/consul/data"
node_name = "client"
auto_config {
  enabled = true
  server_addresses = ["kv:8300"]
}
