x-consul: &consul {image: "hashicorp/consul:1.21.1", restart: always}
services:
  kv1:
    <<: *consul
    command: agent -server -bootstrap-expect=3 -retry-join=kv1
  others:
    <<: *consul
    command: agent -server -bootstrap-expect=3 -retry-join=kv1
