namespace: holdfast
name: cluster
version: 1.0.0
readme: README.md
authors: [The holdfast authors]
description: Creates a holdfast cluster, and manages its configuration, nodes and secrets
license: [Apache-2.0]
tags: [linux, infrastructure, cluster]
build_ignore: ["*.pyc"]
