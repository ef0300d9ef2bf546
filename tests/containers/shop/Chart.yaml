apiVersion: v2
name: shop
version: 1.0.0
dependencies:
  - {name: holdfast, alias: sessions, version: 0.x, condition: sessions.enabled}
  - {name: holdfast, alias: carts, version: 0.x}
