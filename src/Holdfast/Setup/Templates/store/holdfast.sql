-- Patroni runs this once, on the first primary.
CREATE USER holdfast PASSWORD '{{postgres-password}}' IN ROLE pg_monitor;
CREATE DATABASE sessions OWNER holdfast;
