<?php
// Sessions in Holdfast: add these lines to the end of your LocalSettings.php.
$wgObjectCaches['kask'] = [ 'class' => 'RESTBagOStuff', 'url' => 'http://127.0.0.1:8080/sessions/v1/',
  'httpParams' => [ 'readHeaders' => [], 'writeHeaders' => [ 'content-type' => 'application/octet-stream' ],
    'deleteHeaders' => [], 'writeMethod' => 'POST' ],
  'serialization_type' => 'JSON', 'hmac_key' => '' ];
$wgSessionCacheType = 'kask';

// The guard: a failed read fails the page. Otherwise MediaWiki logs the user out.
$wgObjectCaches['kask']['factory'] = fn ( $params ) => new class( $params ) extends RESTBagOStuff {
  protected function doGet( $key, $flags = 0, &$casToken = null ) {
    $before = $this->watchErrors();
    $value = parent::doGet( $key, $flags, $casToken );
    if ( $this->getLastError( $before ) !== self::ERR_NONE ) {
      http_response_code( 503 );
      exit( 'Please try again in a minute.' );
    }
    return $value;
  }
};
