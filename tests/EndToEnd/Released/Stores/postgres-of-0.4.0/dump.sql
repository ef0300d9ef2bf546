--
-- PostgreSQL database dump
--

\restrict fhRk2Yt5xT4B2716UjEF7AntQWvJzPC5WcWS3pctLI7cIqKaIwG8L2ZVi6QvGua

-- Dumped from database version 15.18 (Debian 15.18-0+deb12u1)
-- Dumped by pg_dump version 15.18 (Debian 15.18-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

--
-- Name: holdfast_commit(bigint, bigint, bigint, bigint, integer[], boolean, bigint[], integer[], bigint[], smallint[], smallint[], bytea[], bigint[], bigint[], bigint[], bigint[], bytea[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.holdfast_commit(writer_id bigint, batch_number bigint, timeline bigint, now_ms bigint, databases integer[], locks_databases boolean, key_locks bigint[], last_changes integer[], deadlines_ms bigint[], kinds smallint[], conditions smallint[], keys bytea[], basis_versions bigint[], basis_ends bigint[], ends bigint[], versions bigint[], entries bytea[]) RETURNS smallint[]
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    SET lock_timeout TO '1s'
    AS $$
DECLARE
  results smallint[];
  outcome smallint;
  first_change integer := 1;
  live record;
BEGIN
  IF timeline <> 0 THEN
    IF ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint <> timeline THEN
      RAISE object_not_in_prerequisite_state USING MESSAGE = 'the server is on another timeline';
    END IF;
  END IF;

  -- Only a warning tells that the wait for a standby was cancelled.
  PERFORM set_config('client_min_messages', 'warning', true);

  -- A repeated batch writes too. So its commit waits until the standby has the first one.
  PERFORM pg_advisory_xact_lock(writer_id);
  UPDATE holdfast_receipts SET written_at = clock_timestamp() WHERE writer = writer_id AND batch >= batch_number
    RETURNING outcomes INTO results;
  IF FOUND THEN
    RETURN results;
  END IF;

  -- Rows cannot lock a key that is absent. All writers take these locks in one order, so there is no deadlock.
  IF locks_databases THEN
    PERFORM pg_advisory_xact_lock('holdfast_entries'::regclass::integer, number) FROM unnest(databases) number;
  ELSE
    PERFORM pg_advisory_xact_lock_shared('holdfast_entries'::regclass::integer, number) FROM unnest(databases) number;
    PERFORM pg_advisory_xact_lock(number) FROM unnest(key_locks) number;
  END IF;

  FOR c IN 1..cardinality(last_changes) LOOP
    -- Its client has got an error, and may have logged out since.
    outcome := CASE WHEN date_part('epoch', clock_timestamp()) * 1000 > deadlines_ms[c] THEN 3 ELSE 0 END;

    FOR i IN first_change..last_changes[c] LOOP
      CONTINUE WHEN outcome <> 0 OR conditions[i] = 0;
      SELECT version, ends_at_ms INTO live FROM holdfast_entries
        WHERE key = keys[i] AND (ends_at_ms = 0 OR ends_at_ms > now_ms);
      IF NOT FOUND THEN
        outcome := CASE WHEN conditions[i] = 1 THEN 0 ELSE 2 END;
      ELSIF conditions[i] = 1
        OR (conditions[i] >= 3 AND live.version <> basis_versions[i])
        OR (conditions[i] = 4 AND live.ends_at_ms <> basis_ends[i]) THEN
        outcome := 1;
      END IF;
    END LOOP;

    FOR i IN first_change..last_changes[c] LOOP
      EXIT WHEN outcome <> 0;
      IF kinds[i] = 1 THEN
        INSERT INTO holdfast_entries AS e VALUES (keys[i], ends[i], nullif(ends[i], 0), versions[i], entries[i])
          ON CONFLICT (key) DO UPDATE SET ends_at_ms = excluded.ends_at_ms, version = excluded.version,
            entry = excluded.entry, due_at_ms = least(e.due_at_ms, excluded.due_at_ms);
      ELSIF kinds[i] = 2 THEN
        DELETE FROM holdfast_entries WHERE key = keys[i];
      ELSIF kinds[i] = 3 THEN
        UPDATE holdfast_entries SET ends_at_ms = ends[i], due_at_ms = least(due_at_ms, nullif(ends[i], 0))
          WHERE key = keys[i];
      ELSIF kinds[i] = 4 THEN
        DELETE FROM holdfast_entries WHERE key > keys[i] AND key < set_byte(keys[i], 0, get_byte(keys[i], 0) + 1);
      END IF;
    END LOOP;

    results[c] := outcome;
    first_change := last_changes[c] + 1;
  END LOOP;

  INSERT INTO holdfast_receipts VALUES (writer_id, batch_number, results, clock_timestamp())
    ON CONFLICT (writer) DO UPDATE SET batch = excluded.batch, outcomes = excluded.outcomes, written_at = excluded.written_at;
  RETURN results;
END $$;


--
-- Name: FUNCTION holdfast_commit(writer_id bigint, batch_number bigint, timeline bigint, now_ms bigint, databases integer[], locks_databases boolean, key_locks bigint[], last_changes integer[], deadlines_ms bigint[], kinds smallint[], conditions smallint[], keys bytea[], basis_versions bigint[], basis_ends bigint[], ends bigint[], versions bigint[], entries bytea[]); Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON FUNCTION public.holdfast_commit(writer_id bigint, batch_number bigint, timeline bigint, now_ms bigint, databases integer[], locks_databases boolean, key_locks bigint[], last_changes integer[], deadlines_ms bigint[], kinds smallint[], conditions smallint[], keys bytea[], basis_versions bigint[], basis_ends bigint[], ends bigint[], versions bigint[], entries bytea[]) IS 'revision 2';


--
-- Name: holdfast_read(bytea[], bigint); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.holdfast_read(keys bytea[], now_ms bigint) RETURNS TABLE(place integer, ends_at_ms bigint, version bigint, entry bytea)
    LANGUAGE plpgsql STABLE
    SET enable_seqscan TO 'off'
    SET enable_hashjoin TO 'off'
    SET enable_mergejoin TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET jit TO 'off'
    AS $$
BEGIN
  place := 0;
  BEGIN
    version := ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint;
  EXCEPTION WHEN OTHERS THEN
    version := 0;
  END;
  RETURN NEXT;
  RETURN QUERY
    SELECT asked.place::integer, e.ends_at_ms, e.version, e.entry
    FROM unnest(keys) WITH ORDINALITY AS asked (key, place) JOIN holdfast_entries e USING (key)
    WHERE e.ends_at_ms = 0 OR e.ends_at_ms > now_ms;
END $$;


SET default_tablespace = '';

SET default_table_access_method = heap;

--
-- Name: holdfast_entries; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.holdfast_entries (
    key bytea NOT NULL,
    ends_at_ms bigint NOT NULL,
    due_at_ms bigint,
    version bigint NOT NULL,
    entry bytea NOT NULL
)
WITH (fillfactor='70', autovacuum_vacuum_scale_factor='0.05');
ALTER TABLE ONLY public.holdfast_entries ALTER COLUMN entry SET STORAGE EXTERNAL;


--
-- Name: holdfast_format; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.holdfast_format (
    version integer NOT NULL
);


--
-- Name: holdfast_receipts; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.holdfast_receipts (
    writer bigint NOT NULL,
    batch bigint NOT NULL,
    outcomes smallint[] NOT NULL,
    written_at timestamp with time zone NOT NULL
);


--
-- Data for Name: holdfast_entries; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.holdfast_entries (key, ends_at_ms, due_at_ms, version, entry) FROM stdin;
\\x00a98bf96e9d80ab83969e2b03463fa0ebaa2f7e300fc08f7d7881089cd980f0cf	0	\N	7137311900157177759	\\x0200000000000000000015007cd45db2f9cd308374f6578846de4b01776a7db2d29f6f09ac5bd30c635d85c4151db1fd136e0d53afca7ffa6fe28234f7
\\x00a663ef6ed517b78896a7f0b78d578e0d9a470a7c7cf344c9cb0dec06ae832d48	0	\N	6711595624559246445	\\x02000000000000000000160045794d57fd605b987c047e8e5367ab629283e009d8cc6d7ceb35a960245ddc8436469b57503df1cad8c2cf38395f5a9e80a7ce83cf99
\\x002757cb3cafc39af451abb2697be79b4ab61d63d74d85b0418629de8c26811b52	0	\N	-3723326666140564106	\\x0200000000000000000016007efbdc2d5a2d355a6bff056319a2d61f88891632963576c5f3c91f1654ccedd2ec0c5a5789308321eaa692db7c35be5071c501004756
\\x0032d32cd021a08bbb2d032fe7f6035413138a6522d82f5d10396c16fe4442ef8f	0	\N	2826622612162613082	\\x020000000000000000001700dcc3a781a23b7469ae6ccd2431be782af95622765f1ed85a0f0a284a2e3a27d64eab21ba6a243b739961d23b4b8450ce6b3afb9b13
\\x0030163935c002fc4e1200906c3d30a9c4956b4af9f6dcaef1eb4b1fcb8fba69e7	0	\N	-3416270069652408100	\\x0200000000000000000114008b166d3434b5e042cf4e6d2a1b5f489de09f89b3dcb891c978f896d0488080111e362898312fd6dd7d73f7d0ac745e403dc4fc038b88a7914717a1347caafdb8a45c42eaa7d1e8c9
\\x00a702ceb437e84f953fb015c343a9ac457d3bf915b73ec4256aa9f6b348454e9c	0	\N	2676047716014359392	\\x020000000000000000021300c0e04ee529967ea112406d0850a1f7eb92dc976003082b383b2325a5e97e97c2f573628d928f02caa8957c9d494a356370cd0aef187be96cd9136b494b
\\x00e75baca2466b6805bdcfc52a12160ffaaf05677dd947c5b3019710d43ea18010	0	\N	7257770331786979358	\\x020000000000000000031400b6255585476c28c64cd018f49cc3a0e62f6e47691e2888d7a9c7b8646da91ef644d79f835833e377d79913e3bf55697a43a6aecd1c6a316f24f6b5b5ff2b963e7cabfa
\\x00c7165e26df532dfb7ecff3bdfb950646d6280702732fa51108b3e81b52fec917	0	\N	7271855208958933885	\\x020000000000000000001900c87b2a40b2fd19e9aea62670e10c00dac6281197280810c5f07d3b12dcc8d1ea647c21e8839f2efd6924d1e71100313d4be69867a0033aca1302
\\x00c2eab774982e2d00c91581a824f6085aaf1db8d3f5e00814ec312b7ea27e424a	0	\N	6396138727404276051	\\x020000000000000000001b00b906fd9c0671b5bfa1dafa5b54d53944dd18b900e6dbee206a54b653090dcd48a6c358a154646f62a0f3655ef831aaa6303c960a167f391a5f8b
\\x102836159f2cc48aa186576d25941b83a0e7bbca99cbc0300ed4a3320def0ef403	1798681328165	1798681328165	-1835895739731152154	\\x010000000000000000e6f2ab3c8d9685e66e806ed355df319ee48abf245046169d27be0dbd3e
\\x00b0abc90607ef5952d161089f4367d35058d26c5c8096f7a2d26f17224e00efe8	1798764121000	1798764121000	331534556346773138	\\x020000000000000000001a00f950321ee92129f8b1ba6e4bd89db9d36aa240bc3ac08f5a817e92eed025ecd89904efb7da0a2f42f2bd87eb793f43e71e9401b4028e521d5ac8
\\x00f101f71857d27f368629ce6ebe737c39a61419bd416eed00d57bf0b08176c503	1798764121000	1798764121000	-582679457425378808	\\x0200000000000000000118000c58cd4244a9be1d0daf3f38e6825a1d8bab32116947faa308323ee21ee8e9f79d06d51fb5a13fba95c22372577b844037f87ebeb0fa22c0060ec33b8e4d144c5356
\\x00c4a8216804325c40980094f3c341a0e96347067c76e346dc72dc1d835e444c36	1798764121000	1798764121000	-2321653113501349795	\\x020000000000000000041800e27051cefcbace64d4d6e5295fee40693e922750cbbf51bf5d88123ecbd4c7dfdd6209c108ae059be0c0b0cf593e0809b5524b0a09cb2b7bf0b12dfcf0594545ff21a74a4a
\\x00d618981995c399cecb13dcead4d15bb3677680a93caa23975f6ef7c7f41b8379	0	\N	7975614467845387669	\\x020000000000000000041400a74dfda778257549b824f18aff9a72f06571b73095f563151a13af6ea46f19e3beb5b4be39f8068e2b77915c288f447559d3840a2893a8b94f0a53b99545dbf5554f06efeab3b128301dcaf29c0abf0c6c30699faab3aba5d489b99e64b67894644b136f33d281cf137a5f6791
\\x01b023894cc157b50561430903a29747ed40b88ed4bd88e8a406b110ccec11d11c	0	\N	794592218457978622	\\x02000000000000000000180085a1725223428bb75ad5d3a4223cd122330cf9425e619103fe367aaa69f5060b6671ee53f29ae8276179230d2d6a1d12c212ed0c7a999051c2fd330cd11ba3e716
\\x0f941eee2fc1e4f68aa23db5c4c4eac11c2610004bf417174926aa37fd4df20937	0	\N	3593484266940826220	\\x020000000000000000031600de2529ab46bce6c2ffa50b3eea7f2ae8c9956234ac356c82f6d4e69ede31ee6dbea8a23a908c310b0ea4b327f126874540a16dde93789c6568dc8a61add7e3a45f579177d7e32018
\\x1071e4186398bd33ed9087e9fc2f2c88e44bba0804ef28e01c5cabe949710f0977	1798678328482	1798678327909	-1550799043720559554	\\x0100000000000000003e4405797c747aea7d814f3742b1e54f0ca9bd0120cdce1278e383d4f5d9
\.


--
-- Data for Name: holdfast_format; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.holdfast_format (version) FROM stdin;
1
\.


--
-- Data for Name: holdfast_receipts; Type: TABLE DATA; Schema: public; Owner: -
--

COPY public.holdfast_receipts (writer, batch, outcomes, written_at) FROM stdin;
5207923586214341475	14	{0}	2026-12-31 00:42:08.185445+00
-591113880993338531	9	{0}	2026-12-31 00:42:08.19472+00
-3289805960680363165	17	{0}	2026-12-31 00:42:08.204023+00
5208115064176307037	11	{0}	2026-12-31 00:42:08.483764+00
\.


--
-- Name: holdfast_entries holdfast_entries_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.holdfast_entries
    ADD CONSTRAINT holdfast_entries_pkey PRIMARY KEY (key);


--
-- Name: holdfast_format holdfast_format_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.holdfast_format
    ADD CONSTRAINT holdfast_format_pkey PRIMARY KEY (version);


--
-- Name: holdfast_receipts holdfast_receipts_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.holdfast_receipts
    ADD CONSTRAINT holdfast_receipts_pkey PRIMARY KEY (writer);


--
-- Name: holdfast_entries_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX holdfast_entries_due ON public.holdfast_entries USING btree (due_at_ms) WHERE (due_at_ms IS NOT NULL);


--
-- Name: FUNCTION holdfast_commit(writer_id bigint, batch_number bigint, timeline bigint, now_ms bigint, databases integer[], locks_databases boolean, key_locks bigint[], last_changes integer[], deadlines_ms bigint[], kinds smallint[], conditions smallint[], keys bytea[], basis_versions bigint[], basis_ends bigint[], ends bigint[], versions bigint[], entries bytea[]); Type: ACL; Schema: public; Owner: -
--

REVOKE ALL ON FUNCTION public.holdfast_commit(writer_id bigint, batch_number bigint, timeline bigint, now_ms bigint, databases integer[], locks_databases boolean, key_locks bigint[], last_changes integer[], deadlines_ms bigint[], kinds smallint[], conditions smallint[], keys bytea[], basis_versions bigint[], basis_ends bigint[], ends bigint[], versions bigint[], entries bytea[]) FROM PUBLIC;


--
-- Name: FUNCTION holdfast_read(keys bytea[], now_ms bigint); Type: ACL; Schema: public; Owner: -
--

REVOKE ALL ON FUNCTION public.holdfast_read(keys bytea[], now_ms bigint) FROM PUBLIC;


--
-- PostgreSQL database dump complete
--

\unrestrict fhRk2Yt5xT4B2716UjEF7AntQWvJzPC5WcWS3pctLI7cIqKaIwG8L2ZVi6QvGua

