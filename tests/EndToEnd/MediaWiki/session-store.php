<?php
// Appended to the LocalSettings.php that MediaWiki's installer writes: sessions live in the store under test, and nothing
// of the wiki itself (rate limits, background jobs, mail) comes between an editor and its edits.

$wgServer = getenv( 'WIKI_SERVER' );
require __DIR__ . '/../../../examples/mediawiki/LocalSettings.php';
$wgObjectCaches['kask']['url'] = getenv( 'WIKI_SESSION_STORE' );
$wgObjectCaches['kask']['connTimeout'] = $wgObjectCaches['kask']['reqTimeout'] = 600; // seconds; this machine may pause

$wgRateLimits = [];
$wgPasswordAttemptThrottle = [];
$wgJobRunRate = 0;
$wgEnableEmail = false;
$wgCacheDirectory = getenv( 'WIKI_FOLDER' ) . '/cache';
$wgTmpDirectory = getenv( 'WIKI_FOLDER' ) . '/tmp';
$wgUploadDirectory = getenv( 'WIKI_FOLDER' ) . '/images';
$wgShowExceptionDetails = true;
