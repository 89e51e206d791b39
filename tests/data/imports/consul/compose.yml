services:
  consul1:
    image: hashicorp/consul:1.20.1
    command: agent -server -bootstrap-expect=3 -retry-join=consul2 -client=0.0.0.0 -ui
    volumes: [./server.hcl:/consul/config/server.hcl:ro]
  consul2:
    image: hashicorp/consul:1.20.1
    command: agent -server -bootstrap-expect=3 -retry-join=consul3 -client=0.0.0.0 -ui
    volumes: [./server.hcl:/consul/config/server.hcl:ro]
  consul3:
    image: hashicorp/consul:1.20.1
    command: agent -server -bootstrap-expect=3 -retry-join=consul1 -client=0.0.0.0 -ui
    volumes: [./server.hcl:/consul/config/server.hcl:ro]
