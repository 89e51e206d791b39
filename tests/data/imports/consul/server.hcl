datacenter = "west"
data_dir = "/consul/data"
acl {
  enabled = true
  default_policy = "deny"
}
