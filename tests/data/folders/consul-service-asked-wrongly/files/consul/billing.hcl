service {
  name = "billing"
  port = 80
  check {
    tcp = "web:81"
    interval = "10s"
  }
}
