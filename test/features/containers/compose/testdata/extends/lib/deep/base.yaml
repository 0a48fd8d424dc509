services:
  base:
    image: app:1
    restart: always
    user: "1000"
    volumes: [./certs:/certs:ro]
