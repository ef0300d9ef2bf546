--
-- PostgreSQL database dump
--

\restrict au8EiofGCzBBCVfMFpVA5GlERD0QFYSME67bXrU0TujO0lUFEAdVFwyrgQYVimX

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
  IF ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint <> timeline THEN
    RAISE object_not_in_prerequisite_state USING MESSAGE = 'the server is on another timeline';
  END IF;

  -- Only a warning tells that the wait for a standby was cancelled.
  PERFORM set_config('client_min_messages', 'warning', true);

  -- A repeated batch writes too. So its commit waits until the standby has the first one.
  PERFORM pg_advisory_xact_lock(writer_id);
  UPDATE holdfast_receipts SET written_at = now() WHERE writer = writer_id AND batch >= batch_number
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

  INSERT INTO holdfast_receipts VALUES (writer_id, batch_number, results, now())
    ON CONFLICT (writer) DO UPDATE SET batch = excluded.batch, outcomes = excluded.outcomes, written_at = excluded.written_at;
  RETURN results;
END $$;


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
  version := ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint;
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
\\x002757cb3cafc39af451abb2697be79b4ab61d63d74d85b0418629de8c26811b52	0	\N	-2053502191813054033	\\x0200000000000000000016007efbdc2d5a2d355a6bff056319a2d61f888916329635af317fefa27e80e3acb6df7f1cdbb1c0b3c439df809b597a1d872077cd6b6a88
\\x00a98bf96e9d80ab83969e2b03463fa0ebaa2f7e300fc08f7d7881089cd980f0cf	0	\N	-5044468980962897977	\\x0200000000000000000015007cd45db2f9cd308374f6578846de4b01776a7db2d2c7cf3a453072feb93442ba8ba59700364d42815c95ba91e0fd3b0dc7
\\x00a663ef6ed517b78896a7f0b78d578e0d9a470a7c7cf344c9cb0dec06ae832d48	0	\N	-7571725737231280206	\\x02000000000000000000160045794d57fd605b987c047e8e5367ab629283e009d8ccb297a5078fd3eb96b9fa6be3c956c61e6bb13e00617751a2b41be4d8b47f70d6
\\x0030163935c002fc4e1200906c3d30a9c4956b4af9f6dcaef1eb4b1fcb8fba69e7	0	\N	-4828334479276200159	\\x0200000000000000000114008b166d3434b5e042cf4e6d2a1b5f489de09f89b321aff8695f4ffebcf370de16edbe79faf554064f440190e70c5c1941b47dd168691a57745115a9b967f4d7fd5cfa05ca81aea5b4
\\x00a702ceb437e84f953fb015c343a9ac457d3bf915b73ec4256aa9f6b348454e9c	0	\N	3281650746158120699	\\x020000000000000000021300c0e04ee529967ea112406d0850a1f7eb92dc97fb7ea679f7c38a2d0d8dd1cf6b0982ab452d751e689a461df90aaf38bceed7c971c8983751bc2fded1f1
\\x00e75baca2466b6805bdcfc52a12160ffaaf05677dd947c5b3019710d43ea18010	0	\N	-2289097413390531673	\\x020000000000000000031400b6255585476c28c64cd018f49cc3a0e62f6e4769a78397da077e3be02a249a94487ee1ad00445c1d78f0e2dca673ff0975b74a2dc89b59c096ea6d781ed08d8aff1721
\\x00c7165e26df532dfb7ecff3bdfb950646d6280702732fa51108b3e81b52fec917	0	\N	-859975032193405091	\\x020000000000000000001900c87b2a40b2fd19e9aea62670e10c00dac6281197280810c5f05d2f68ba43c110f4e4c2e705f6d03f8470d1095faa01891263654bf3ad5fbd0688
\\x01b023894cc157b50561430903a29747ed40b88ed4bd88e8a406b110ccec11d11c	0	\N	3050210706363967298	\\x02000000000000000000180085a1725223428bb75ad5d3a4223cd122330cf9425e61910342e7ea0a7a86542afcd45c57d3b7e8c00c4117ec23391485e03ebac3accf1e17e8ba3f9aaaf3cf78d2
\\x0f941eee2fc1e4f68aa23db5c4c4eac11c2610004bf417174926aa37fd4df20937	0	\N	5102252741194660237	\\x020000000000000000031600de2529ab46bce6c2ffa50b3eea7f2ae8c9956234ac358db92bd1d5d7ce464cf50809c96cc25c6078a6511a8c5221e00d03e3aaecf0f7aa98a590ea49a722c44ba179dbfacd3d61a8
\\x00c2eab774982e2d00c91581a824f6085aaf1db8d3f5e00814ec312b7ea27e424a	0	\N	7415898677472170524	\\x020000000000000000001b00b906fd9c0671b5bfa1dafa5b54d53944dd18b900e6dbee206a54b61c9204598e90ea66e2a778a87045afa06031e517a5586343c933ce48d82655
\\x102836159f2cc48aa186576d25941b83a0e7bbca99cbc0300ed4a3320def0ef403	1798287921473	1798287921473	6082820338990573173	\\x01000000000000000075e60dc2de846a541187614f94121447883a3886131e5dc6dc3243a472
\\x0032d32cd021a08bbb2d032fe7f6035413138a6522d82f5d10396c16fe4442ef8f	0	\N	2330724704915272433	\\x020000000000000000001700dcc3a781a23b7469ae6ccd2431be782af95622765f1ed8f1b2b339c56558209f4c1638439def6be49b0d7872ea636917c517675dfc
\\x00b0abc90607ef5952d161089f4367d35058d26c5c8096f7a2d26f17224e00efe8	1798370694000	1798370694000	-5201373478047927484	\\x020000000000000000001a00f950321ee92129f8b1ba6e4bd89db9d36aa240bc3ac08f5a817e44b3d0386102d1b754ea419656444781f439f53655d8fdc8161d78325ffb0050
\\x00f101f71857d27f368629ce6ebe737c39a61419bd416eed00d57bf0b08176c503	1798370694000	1798370694000	-6229285041995819122	\\x0200000000000000000118000c58cd4244a9be1d0daf3f38e6825a1d8bab32116947faa38e572f2b42228da9474ad6e9dd2d7848e6eb8606461e95eaec8a2055529361cc18bc85b1646f84b249d2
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
6138742658914901619	8	{0}	2026-12-26 11:25:21.80089+00
7299407478789442868	14	{0}	2026-12-26 11:25:21.990071+00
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
-- PostgreSQL database dump complete
--

\unrestrict au8EiofGCzBBCVfMFpVA5GlERD0QFYSME67bXrU0TujO0lUFEAdVFwyrgQYVimX

