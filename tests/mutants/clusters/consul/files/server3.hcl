node_name        = "consul3"
server           = true
bootstrap_expect = 3
ui               = true

bind_addr   = "192.168.93.13"
client_addr = "0.0.0.0"

retry_join     = ["consul2", "consul1"]
retry_interval = "5s"

ports {
  http = 8500
  dns  = 8600
}

autopilot {
  cleanup_dead_servers   = true
  last_contact_threshold = "400ms"
}
