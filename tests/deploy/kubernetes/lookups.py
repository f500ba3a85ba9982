"""Serves what the chart looks up, for several imaginary clusters at http://127.0.0.1:PORT/CLUSTER. Prints the port."""
import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

KINDS = {
    "api/v1": ["Node", "PersistentVolumeClaim", "ConfigMap", "Service", "ServiceAccount"],
    "apis/apps/v1": ["StatefulSet"],
    "apis/policy/v1": ["PodDisruptionBudget"],
}
GROUPS = [{"name": name, "versions": [{"groupVersion": name + "/v1", "version": "v1"}]} for name in ("apps", "policy")]
DISCOVERY = {
    "version": {"major": "1", "minor": "34", "gitVersion": "v1.34.0"},
    "api": {"kind": "APIVersions", "versions": ["v1"]},
    "apis": {"kind": "APIGroupList", "groups": GROUPS},
}
SETS = "apis/apps/v1/namespaces/default/statefulsets/freshet-"


def nodes(*zones):
    items = [{"metadata": {"labels": {"topology.kubernetes.io/zone": zone} if zone else {}}} for zone in zones]
    return {"api/v1/nodes": {"kind": "NodeList", "items": items}}


def release(annotations):
    found = {"kind": "StatefulSet", "metadata": {"annotations": annotations}, "spec": {"template": {"spec": {"containers": [{}]}}}}
    return {SETS + "controller": found, SETS + "broker": found}


# An existing release has no nodes here, because an upgrade must not need the permission to list them.
CLUSTERS = {
    "three-zones": nodes("a", "b", "c", "a"),
    "one-zone": nodes("a", "a", "a"),
    "no-zones": nodes("", "", ""),
    "kept-volumes": {"api/v1/namespaces/default/persistentvolumeclaims/data-freshet-controller-0": {"kind": "PersistentVolumeClaim"}},
    "old-release": release({}),
    "spread-release": release({"freshet.io/zone-spread": "required"}),
}


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        _, cluster, path = self.path.split("?")[0].split("/", 2)
        body = {**DISCOVERY, **CLUSTERS[cluster]}.get(path)
        if path in KINDS:
            resources = [{"name": kind.lower() + "s", "kind": kind, "namespaced": kind != "Node"} for kind in KINDS[path]]
            body = {"kind": "APIResourceList", "groupVersion": path.split("/", 1)[1], "resources": resources}
        self.send_response(200 if body else 403 if path == "api/v1/nodes" else 404)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        if body:
            self.wfile.write(json.dumps({"apiVersion": "v1", **body}).encode())

    def log_message(self, *arguments):
        pass


server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
print(server.server_port, flush=True)
server.serve_forever()
