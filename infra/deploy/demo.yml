# The demo, for a computer that has Docker but no suitable Python. It does what `make run` does:
#
#   docker compose --file infra/deploy/demo.yml up --build
#
# To delete the demo's data afterwards, replace `up --build` with `down --volumes`.

name: samtal-demo

services:
  demo:
    build: {context: ../.., dockerfile: infra/deploy/Dockerfile}
    command: [samtal, demo]
    # Anybody who reaches this port can sign in as the party's chair, so keep it on 127.0.0.1.
    ports: ["127.0.0.1:${SAMTAL_DEMO_PORT:-8000}:8000"]
    environment:
      SAMTAL_INSTALLATION: demo
      SAMTAL_HOME: /var/lib/samtal
      SAMTAL_ACCESS_ADDRESS: 0.0.0.0:8000
      SAMTAL_PUBLIC_ADDRESS: http://localhost:${SAMTAL_DEMO_PORT:-8000}
    volumes: ["data:/var/lib/samtal"]
    init: true
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    stop_grace_period: 40s

volumes:
  data:
