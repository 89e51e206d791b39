services:
  tool:
    image: registry.example/tool:2.1.0
    volumes:
      - ~/.cache:${HOME}/.cache
      - $HOME/work/:${HOME}/work
  shell:
    image: registry.example/shell:2.1.0
    working_dir: ${HOME}/code
    volumes: ["code:${HOME}/code"]
volumes: { code: {} }
