x-consul: &consul {image: "hashicorp/consul:2.0.3", restart: always, command: agent -server -bootstrap-expect=1}
services:
  new:
    <<: *consul
    command: agent -server -bootstrap-expect=1 -token-dirs=/run/secrets
    environment: {CONSUL_LOCAL_CONFIG: '{"limits": {"grpc_max_conns_per_client": 50}, "http_config": {"read_timeout": "20m"}}'}
  removed:
    <<: *consul
    image: hashicorp/consul:1.13.0
    environment: {CONSUL_LOCAL_CONFIG: '{"telemetry": {"disable_compat_1.9": true}}'}
  before:
    <<: *consul
    image: hashicorp/consul:1.12.9
    environment: {CONSUL_LOCAL_CONFIG: '{"telemetry": {"disable_compat_1.9": true}}'}
  unit:
    <<: *consul
    environment: {CONSUL_LOCAL_CONFIG: '{"http_config": {"idle_timeout": "120"}}'}
