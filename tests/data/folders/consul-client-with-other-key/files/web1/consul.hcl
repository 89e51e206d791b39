datacenter = "dc1"
node_name = "c9"
data_dir = "/opt/consul"
encrypt = "Luj2FZWwlt8475wD1WtwUQnqL0mJr8a1FhU0c3vT9kE="
bind_addr = "10.20.0.39"
retry_join = ["10.20.0.31", "10.20.0.32", "10.20.0.33"]
