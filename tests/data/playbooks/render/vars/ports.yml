chosen_port: 8080
