services:
  a:
    image: registry.example.com/shop/web:2.4.1
    restart: unless-stopped
    ports:
      - "0.0.0.0:80:80"
  b:
    image: registry.example.com/shop/web:2.4.1
    restart: unless-stopped
    ports:
      - "[2001:db8::5]:80:80"
