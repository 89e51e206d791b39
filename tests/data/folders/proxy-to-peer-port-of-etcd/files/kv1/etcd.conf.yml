name: kv1
listen-peer-urls: http://192.168.10.31:2380
listen-client-urls: http://192.168.10.31:2379
advertise-client-urls: http://192.168.10.31:2379
initial-advertise-peer-urls: http://192.168.10.31:2380
initial-cluster: kv1=http://192.168.10.31:2380,kv2=http://192.168.10.32:2380,kv3=http://192.168.10.33:2380
