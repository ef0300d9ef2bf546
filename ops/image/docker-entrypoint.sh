#!/bin/sh
# Takes the arguments of holdfast, of Kask, or of the image of Redis. Compose files call that image's script by this name.
/usr/lib/holdfast/claim-volumes

# The shell of redis:alpine.
case ${1:-} in ash | */ash) shift && set -- sh "$@" ;; esac

case ${1:-} in
  --help | -h | '-?' | --version) ;;
  --config | --config=* | -config | -config=*) ;; # Kask's
  -*) exec /usr/local/bin/redis-server "$@" ;;
  *[[:space:]]*)
    # The error of a shell would repeat the password.
    echo "holdfast: the first argument has a space. Give each word as an argument of its own, or begin with 'sh' and '-c'." >&2
    exit 78
    ;;
  *.conf) exec /usr/local/bin/redis-server "$@" ;;
  sh | bash | */sh | */bash)
    [ "$PWD" != / ] || [ ! -x /data ] || cd /data || exit # as in the image of Redis
    exec "$@"
    ;;
  */* | *.sh | env | holdfast | redis-* | valkey-*) exec "$@" ;;
esac
exec /usr/lib/holdfast/holdfast "$@"
