# shellcheck shell=bash
# An API server without nodes. These functions run the containers of its pods with Podman.

start_cluster() {
  local token
  token=$(openssl rand -hex 16)
  ip link set lo up
  openssl genrsa -out ~/accounts.key 2048
  echo "$token,admin,1,system:masters" >~/tokens.csv
  etcd --data-dir ~/etcd --unsafe-no-fsync >~/etcd.log 2>&1 &
  kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address 127.0.0.1 \
    --endpoint-reconciler-type none --cert-dir ~/certificates --token-auth-file ~/tokens.csv --service-cluster-ip-range 10.96.0.0/24 \
    --service-account-issuer test --service-account-key-file ~/accounts.key --service-account-signing-key-file ~/accounts.key \
    >~/api.log 2>&1 &
  kubectl config set-cluster test --server https://127.0.0.1:6443 --certificate-authority ~/certificates/apiserver.crt
  kubectl config set-credentials admin --token "$token"
  kubectl config set-context test --cluster test --user admin
  kubectl config use-context test
  until kubectl get --raw /readyz 2>/dev/null; do
    kill -0 $! || { tail ~/etcd.log ~/api.log >&2 && return 1; }
    sleep 1
  done
}

enter_namespace() { # NAME
  kubectl create namespace "$1"
  kubectl label namespace "$1" pod-security.kubernetes.io/enforce=restricted
  kubectl config set-context --current --namespace "$1"
  kubectl create serviceaccount default
}

pod_of() { kubectl get "$1" -o json | jq '.spec.template | .apiVersion = "v1" | .kind = "Pod" | .metadata.name = "trial"'; } # WORKLOAD
admit() { pod_of "$1" | kubectl create --dry-run=server -f -; }                                                                # WORKLOAD

# Replaces this shell by the first container of a list. Each claim is the folder ~/volume.
exec_container() { # WORKLOAD containers|initContainers
  local pod own group secret key path folder mounts=() words
  pod=$(pod_of "$1" | jq --arg list "$2" '.spec | .container = .[$list][0]') own=$(mktemp -d -p ~)
  group=$((199999 + $(jq .securityContext.fsGroup <<<"$pod"))) # its number outside the containers
  chmod 755 "$own"
  while read -r folder path; do
    [ -d "$folder" ] || install -d -o nobody -g $group -m 2775 "$folder"
    mounts+=(--volume "$folder:$path")
  done < <(jq -r --arg own "$own" 'INDEX(.volumes[]?; .name) as $volumes | .container.volumeMounts[]?
    | "\(if $volumes[.name].persistentVolumeClaim then env.HOME + "/volume" else $own + "/" + .name end)/\(.subPath // "") \(.mountPath)"' <<<"$pod")
  install -d -o nobody -g $group -m 2775 ~/volume
  mkdir -p "$own/secrets" # the container of a recovery does not mount this volume
  while read -r secret key path; do
    kubectl get secret "$secret" -o json | jq -er --arg key "$key" '.data[$key]' | base64 -d >"$own/secrets/$path" || exit 1
    chmod 440 "$own/secrets/$path"
  done < <(jq -r '.volumes[]?.projected.sources[]?.secret | "\(.name) \(.items[0].key) \(.items[0].path)"' <<<"$pod")
  mapfile -d '' words < <(jq -j '(.securityContext | "--user=\(.runAsUser):\(.runAsGroup)"),
    (.container | (.env[]? | "--env=\(.name)=\(.value)"), "--workdir=\(.workingDir // "/")",
      (.command | values | "--entrypoint=\(tojson)"), .image, .args[]?)
    | gsub("\\$\\$"; "$") + "\u0000"' <<<"$pod")
  exec podman run --rm --network host --read-only --read-only-tmpfs=false --image-volume ignore --cap-drop ALL \
    --security-opt no-new-privileges "${mounts[@]}" "${words[@]}"
}

run_job() { # JOB
  local counter=failed conditions='["FailureTarget", "Failed"]'
  if admit "$1" && (exec_container "$1" containers); then
    counter=succeeded conditions='["SuccessCriteriaMet", "Complete"]'
  fi
  kubectl patch "$1" --subresource status --type merge --patch "$(
    jq -n --arg counter $counter --argjson conditions "$conditions" '(now | todate) as $now | {status: {
      ($counter): 1, startTime: $now, completionTime: (if $counter == "failed" then null else $now end),
      conditions: [$conditions[] | {type: ., status: "True"}]}}'
  )"
}

# Runs 'helm upgrade', and meanwhile each Job that Helm waits for.
upgrade() { # ARGUMENT...
  local job
  helm upgrade "$@" &
  local helm=$!
  while sleep 0.5 && kill -0 $helm 2>/dev/null; do
    for job in $(kubectl get jobs -o json | jq -r '.items[] | select(.status.startTime == null) | .metadata.name'); do
      run_job "job/$job"
    done
  done
  wait $helm
}
