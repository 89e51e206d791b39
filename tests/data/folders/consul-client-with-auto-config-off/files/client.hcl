data_dir = "/consul/data"
node_name = "client"
auto_config {
  enabled = false
  server_addresses = ["kv:8300"]
}
