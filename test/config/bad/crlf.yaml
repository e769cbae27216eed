version: 1
prerequisites:
  data: { mount: /srv/data, timeout: 5M }
