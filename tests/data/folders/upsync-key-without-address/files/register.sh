#!/bin/sh
consul kv put upstreams/shop/10.0.0.5:80 '{}'
consul kv put upstreams/shop/shop2:80 '{}'
consul kv put "upstreams/shop/10.0.0.6:$PORT" '{}'
