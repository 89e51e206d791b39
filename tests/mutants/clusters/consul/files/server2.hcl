node_name        = "consul2"
server           = true
bootstrap_expect = 3
ui               = true

bind_addr   = "192.168.93.12"
client_addr = "0.0.0.0"

retry_join     = ["consul1", "consul3"]
retry_interval = "5s"

ports {
  http = 8500
  dns  = 8600
}

autopilot {
  cleanup_dead_servers   = true
  last_contact_threshold = "400ms"
}
