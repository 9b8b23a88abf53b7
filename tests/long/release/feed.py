"""A NuGet feed for tests/long/release/run: python3 feed.py FOLDER PORT

Like a hosted feed, it rejects a version that it already has. FOLDER has the certificate, and the packages in 'feed'.
While the file 'quota' exists there, the feed holds only that many packages.
"""
import http.server
import io
import json
import pathlib
import ssl
import sys
import zipfile
from xml.etree import ElementTree

folder, port = pathlib.Path(sys.argv[1]), int(sys.argv[2])
packages, quota, address = folder / "feed", folder / "quota", f"https://127.0.0.1:{port}"


def list_versions(name):
    return [file.stem.removeprefix(f"{name}.") for file in packages.glob(f"{name}.[0-9]*.nupkg")]


def describe(name, version):
    content = f"{address}/packages/{name}/{version}/{name}.{version}.nupkg"
    return {"lower": version, "upper": version, "items": [{"packageContent": content, "catalogEntry": {"id": name, "version": version}}]}


class Feed(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        match self.path.split("/")[1:]:
            case ["index.json"]:
                kinds = {"PackagePublish/2.0.0": "push", "PackageBaseAddress/3.0.0": "packages/", "RegistrationsBaseUrl": "metadata/"}
                resources = [{"@type": kind, "@id": f"{address}/{path}"} for kind, path in kinds.items()]
                self.send_json({"version": "3.0.0", "resources": resources})
            case ["packages", name, "index.json"] if versions := list_versions(name):
                self.send_json({"versions": versions})
            case ["metadata", name, "index.json"] if versions := list_versions(name):
                self.send_json({"items": [describe(name, version) for version in versions]})
            case ["packages", _, _, file] if (packages / file).is_file():
                self.send(200, (packages / file).read_bytes())
            case _:
                self.send(404)

    def do_PUT(self):
        form = self.read_chunks()
        package = form[form.index(b"\r\n\r\n") + 4:form.rindex(b"\r\n--")]
        archive = zipfile.ZipFile(io.BytesIO(package))
        nuspec = ElementTree.fromstring(archive.read(next(name for name in archive.namelist() if name.endswith(".nuspec"))))
        file = packages / f"{nuspec.findtext('.//{*}id')}.{nuspec.findtext('.//{*}version')}.nupkg".lower()
        if file.exists():
            return self.send(409)
        if quota.exists() and len(list(packages.iterdir())) >= int(quota.read_text()):
            return self.send(402)
        file.write_bytes(package)
        return self.send(201)

    def read_chunks(self):
        body = bytearray()
        while size := int(self.rfile.readline(), 16):
            body += self.rfile.read(size)
            self.rfile.readline()
        self.rfile.readline()
        return body

    def send_json(self, value):
        self.send(200, json.dumps(value).encode())

    def send(self, status, body=b""):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain(folder / "feed.pem", folder / "key.pem")
server = http.server.ThreadingHTTPServer(("127.0.0.1", port), Feed)
server.socket = tls.wrap_socket(server.socket, server_side=True)
server.serve_forever()
