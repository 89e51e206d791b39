services:
  a:
    image: registry.example.com/shop/web:2.4.1
    restart: unless-stopped
    ports:
      - "0.0.0.0:80:80"
      - "[::]:80:80"
  b:
    image: registry.example.com/shop/web:2.4.1
    restart: unless-stopped
    ports:
      - "[::1]:81:80"
      - "127.0.0.1:81:80"
