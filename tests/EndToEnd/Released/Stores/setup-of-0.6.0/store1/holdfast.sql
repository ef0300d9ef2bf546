-- Patroni runs this once, on the first primary.
CREATE USER holdfast PASSWORD '630e9f25c5045f8054db300d05267fe4e456cb241de6020eb789c6175583ca1c' IN ROLE pg_monitor;
CREATE DATABASE sessions OWNER holdfast;
