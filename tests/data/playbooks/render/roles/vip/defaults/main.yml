router_id: 1
interval: 9
