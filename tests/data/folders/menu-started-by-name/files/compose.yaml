services:
  blog:
    image: example/blog:1.0
    ports: ["8000:80"]
  wiki:
    image: example/wiki:1.0
    ports: ["8001:80"]
  shop:
    image: example/shop:1.0
    ports: ["8002:80"]
  forum:
    image: example/forum:1.0
    ports: ["8003:80"]
  chat:
    image: example/chat:1.0
    ports: ["8004:80"]
  mail:
    image: example/mail:1.0
    ports: ["8005:80"]
  notes:
    image: example/notes:1.0
    ports: ["8006:80"]
  photos:
    image: example/photos:1.0
    ports: ["8007:80"]
  music:
    image: example/music:1.0
    ports: ["8008:80"]
  tasks:
    image: example/tasks:1.0
    ports: ["8009:80"]
  feeds:
    image: example/feeds:1.0
    ports: ["8010:80"]
  maps:
    image: example/maps:1.0
    ports: ["8000:80"]
