"""Compares the answers of a WebHDFS server with its OpenAPI document: python openapi.py HOST:PORT"""
import json
import sys
import jsonschema_rs
import requests

web = sys.argv[1]
document = requests.get(f"http://{web}/openapi.json", timeout=60).json()
base = f"http://{web}/webhdfs/v1"


def strict(schema):
    """The schema in the form of JSON Schema: it allows only the named properties, and null where the document does."""
    if isinstance(schema, list):
        return [strict(each) for each in schema]
    if not isinstance(schema, dict):
        return schema
    more = {key: strict(value) for key, value in schema.items() if key != "nullable"}
    if "properties" in schema:
        more["additionalProperties"] = False
    return {"anyOf": [more, {"type": "null"}]} if schema.get("nullable") else more


def ask(method, name, path, **parameters):
    return requests.request(method, base + path, params={"op": name, "user.name": "root", **parameters},
                            data=b"x" * 3000 if name in ("CREATE", "APPEND") else None, timeout=60)


operations = {operation["name"]: operation for operation in document["x-operations"]}
queries = {
    "MKDIRS": ["/d/below"], "CREATE": ["/d/f", "/d/g", "/d/h"], "APPEND": ["/d/f"], "SETPERMISSION": ["/d/f"], "SETOWNER": ["/d/f"],
    "SETREPLICATION": ["/d/f"], "SETTIMES": ["/d/f"], "OPEN": ["/d/f"], "GETFILESTATUS": ["/", "/d", "/d/f"],
    "LISTSTATUS": ["/", "/d", "/d/f"], "LISTSTATUS_BATCH": ["/d"], "GETCONTENTSUMMARY": ["/d", "/d/f"],
    "GETQUOTAUSAGE": ["/d"], "GETFILECHECKSUM": ["/d/f"], "GETHOMEDIRECTORY": ["/"], "GETTRASHROOT": ["/d/f"],
    "GETTRASHROOTS": ["/"], "GETSERVERDEFAULTS": ["/"], "GETSTATUS": ["/"], "GETFILEBLOCKLOCATIONS": ["/d/f"],
    "GET_BLOCK_LOCATIONS": ["/d/f", "/d/g"], "CHECKACCESS": ["/d"],
    "MODIFYACLENTRIES": ["/d"], "GETACLSTATUS": ["/d", "/d/f"], "REMOVEACLENTRIES": ["/d"], "REMOVEDEFAULTACL": ["/d"],
    "SETACL": ["/d"], "REMOVEACL": ["/d"],
    "SETXATTR": ["/d/f"], "GETXATTRS": ["/d/f"], "LISTXATTRS": ["/d/f"], "REMOVEXATTR": ["/d/f"],
    "GETALLSTORAGEPOLICY": ["/"], "SETSTORAGEPOLICY": ["/d"], "GETSTORAGEPOLICY": ["/d"], "UNSETSTORAGEPOLICY": ["/d"],
    "SETQUOTA": ["/d"], "SETQUOTABYSTORAGETYPE": ["/d"],
    "ALLOWSNAPSHOT": ["/d"], "CREATESNAPSHOT": ["/d"], "RENAMESNAPSHOT": ["/d"], "GETSNAPSHOTTABLEDIRECTORYLIST": ["/"],
    "GETSNAPSHOTLIST": ["/d"], "GETSNAPSHOTDIFF": ["/d"], "GETSNAPSHOTDIFFLISTING": ["/d"], "DELETESNAPSHOT": ["/d"],
    "DISALLOWSNAPSHOT": ["/d"],
    "GETECPOLICY": ["/d"], "GETECPOLICIES": ["/"], "GETECCODECS": ["/"], "DISABLEECPOLICY": ["/"], "UNSETECPOLICY": ["/d"],
    "CONCAT": ["/d/f"], "TRUNCATE": ["/d/f"], "RENAME": ["/d/f"], "DELETE": ["/d/below"],
    "CREATESYMLINK": ["/d/link"], "GETLINKTARGET": ["/d/link"], "GETFILELINKSTATUS": ["/d/h"],
    "ENABLEECPOLICY": ["/"], "SETECPOLICY": ["/d"], "SATISFYSTORAGEPOLICY": ["/d"],
    "GETDELEGATIONTOKEN": ["/"], "RENEWDELEGATIONTOKEN": ["/"], "CANCELDELEGATIONTOKEN": ["/"],
}
needed = {
    "SETOWNER": {"owner": "ann"}, "CHECKACCESS": {"fsaction": "r-x"}, "CONCAT": {"sources": "/d/g"},
    "TRUNCATE": {"newlength": "10"}, "RENAME": {"destination": "/d/moved"},
    "MODIFYACLENTRIES": {"aclspec": "user:ann:r-x,default:user:ann:r-x"}, "REMOVEACLENTRIES": {"aclspec": "user:ann:"},
    "SETACL": {"aclspec": "user::rwx,user:bob:r--,group::r-x,other::r-x"},
    "SETXATTR": {"xattr.name": "user.a", "xattr.value": '"1"', "flag": "CREATE"}, "GETXATTRS": {"encoding": "text"},
    "REMOVEXATTR": {"xattr.name": "user.a"}, "SETSTORAGEPOLICY": {"storagepolicy": "COLD"},
    "SETQUOTA": {"namespacequota": "1000", "storagespacequota": "100000000000"},
    "SETQUOTABYSTORAGETYPE": {"storagetype": "SSD", "storagespacequota": "100000000000"},
    "CREATESNAPSHOT": {"snapshotname": "s"}, "RENAMESNAPSHOT": {"oldsnapshotname": "s", "snapshotname": "t"},
    "GETSNAPSHOTDIFF": {"oldsnapshotname": "t", "snapshotname": ""},
    "GETSNAPSHOTDIFFLISTING": {"oldsnapshotname": "t", "snapshotname": ""}, "DELETESNAPSHOT": {"snapshotname": "t"},
    "CREATESYMLINK": {"destination": "/d/h"}, "ENABLEECPOLICY": {"ecpolicy": "RS-6-3-1024k"},
    "DISABLEECPOLICY": {"ecpolicy": "RS-6-3-1024k"}, "SETECPOLICY": {"ecpolicy": "RS-6-3-1024k"},
    "RENEWDELEGATIONTOKEN": {"token": "none"}, "CANCELDELEGATIONTOKEN": {"token": "none"},
}
# Operations of features that are switched off, or that have nothing to undo. Their refusal must be described too.
refused = {"UNSETECPOLICY", "CREATESYMLINK", "GETLINKTARGET", "RENEWDELEGATIONTOKEN", "CANCELDELEGATIONTOKEN"}
if set(queries) != set(operations):
    sys.exit(f"WRONG operations: {set(queries) ^ set(operations)}")
for name, paths in queries.items():
    operation = operations[name]
    described = document["paths"]["/webhdfs/v1/{path}"][operation["method"].lower()]["responses"]
    for path in paths:
        answer = ask(operation["method"], name, path, **needed.get(name, {}))
        if str(answer.status_code) not in described or (answer.status_code >= 400) != (name in refused):
            sys.exit(f"WRONG {name} {path}: {answer.status_code} {answer.text[:300]}")
        if "reply" in operation and name not in refused:
            jsonschema_rs.validate(strict(operation["reply"]), answer.json())
    for required in operation["required"]:
        answer = ask(operation["method"], name, "/d/h", **{k: v for k, v in needed.get(name, {}).items() if k != required})
        if answer.status_code != 400:
            sys.exit(f"WRONG {name} without {required}: {answer.status_code} {answer.text[:300]}")
    print(f"ok {name} answers as it is described", flush=True)
