"""A store that speaks S3, on loopback: moto, behind a door that checks signatures and can be shut."""

import hashlib
import io
import logging
import re
import threading
import urllib.request
from collections.abc import Iterable
from urllib.parse import urljoin
from wsgiref.types import StartResponse, WSGIEnvironment

from botocore.auth import S3SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from moto.server import create_backend_app
from werkzeug.serving import make_server
from werkzeug.wrappers import Request, Response

KEY_ID, SECRET, REGION = "test-key", "test/secret+of+the+archive", "eu-west-1"
WEB_TOKEN = "a.web+token"


class Store:
    """Serves from its creation until close()."""

    def __init__(self) -> None:
        logging.getLogger("werkzeug").setLevel(logging.ERROR)
        self.is_away = False
        self.ignores_conditions = False
        self.loses_answers = False
        self.omits_sizes = False  # In listings.
        self.later_ranges_status = ""  # The answer to ranges that do not begin the object.
        self.hosts: set[str] = set()
        self.encryptions: set[str | None] = set()
        self._checks_signatures = False
        self._moto = create_backend_app("s3")
        self._server = make_server("127.0.0.1", 0, self._serve, threaded=True)
        self._thread = threading.Thread(target=self._server.serve_forever)
        self._thread.start()
        self.endpoint = f"http://127.0.0.1:{self._server.server_port}"
        self.bucket = f"bucket-{self._server.server_port}"
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        opener.open(urllib.request.Request(f"{self.endpoint}/{self.bucket}", method="PUT")).close()
        self._checks_signatures = True

    def close(self) -> None:
        self._server.shutdown()
        self._thread.join()
        self._server.server_close()

    def _serve(self, environment: WSGIEnvironment, respond: StartResponse) -> Iterable[bytes]:
        request = Request(environment)
        body = request.get_data()
        environment["wsgi.input"] = io.BytesIO(body)
        if self.is_away:
            return _refuse(respond, "503 Service Unavailable", "ServiceUnavailable")
        if self.later_ranges_status and request.range and request.range.ranges[0][0] > 0:
            return _refuse(respond, self.later_ranges_status, "Failure")
        if request.path == "/sts":
            if request.form["WebIdentityToken"] != WEB_TOKEN:
                return _refuse(respond, "400 Bad Request", "InvalidIdentityToken")
            respond("200 OK", [])
            return [f"<AccessKeyId>{KEY_ID}</AccessKeyId><SecretAccessKey>{SECRET}</SecretAccessKey>".encode()]
        if self._checks_signatures and request.method == "PUT":
            self.hosts.add(request.host)
            self.encryptions.add(request.headers.get("x-amz-server-side-encryption"))
        if self._checks_signatures and not self._is_signed(request, body):
            return _refuse(respond, "403 Forbidden", "SignatureDoesNotMatch")
        if self.ignores_conditions:
            environment.pop("HTTP_IF_NONE_MATCH", None)
        if self.loses_answers and request.method == "PUT" and "/log/" in request.path:
            self.loses_answers = False
            list(self._moto(environment, lambda *_: print))
            return _refuse(respond, "500 Internal Server Error", "InternalError")
        if self.omits_sizes and "list-type" in request.args:
            listing = Response.from_app(self._moto, environment)
            listing.set_data(re.sub(rb"<Size>\d+</Size>", b"", listing.get_data()))
            return listing(environment, respond)
        return self._moto(environment, respond)

    def _is_signed(self, request: Request, body: bytes) -> bool:
        """Whether botocore signs the request as its sender has."""
        fields = dict(field.split("=") for field in request.headers["authorization"].replace(",", "").split()[1:])
        headers = {name: request.headers[name] for name in fields["SignedHeaders"].split(";")}
        same = AWSRequest(request.method, urljoin(self.endpoint, request.environ["RAW_URI"]), headers=headers)
        same.context["timestamp"] = headers["x-amz-date"]
        signer = S3SigV4Auth(Credentials(KEY_ID, SECRET), "s3", REGION)
        signature = signer.signature(signer.string_to_sign(same, signer.canonical_request(same)), same)
        return signature == fields["Signature"] and headers["x-amz-content-sha256"] == hashlib.sha256(body).hexdigest()


def _refuse(respond: StartResponse, status: str, code: str) -> list[bytes]:
    respond(status, [("Content-Type", "application/xml")])
    return [f"<Error><Code>{code}</Code></Error>".encode()]
