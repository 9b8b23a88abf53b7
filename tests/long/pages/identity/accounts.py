"""Adds the table of notes to the template's database, and the accounts of a CSV file: accounts.py app.db users.csv"""
import base64, csv, hashlib, os, sqlite3, struct, sys, uuid

with sqlite3.connect(sys.argv[1]) as db:
    db.execute("create table notes (owner text, title text)")
    for row in csv.DictReader(open(sys.argv[2])):
        # Version 3 of Identity's hashes, with SHA-512.
        salt, rounds = os.urandom(16), 100_000
        hashed = struct.pack(">BIII", 1, 2, rounds, len(salt)) + salt + hashlib.pbkdf2_hmac(
            "sha512", row["password"].encode(), salt, rounds, 32)
        db.execute(
            """insert into AspNetUsers (Id, SecurityStamp, UserName, Email, NormalizedUserName, NormalizedEmail, PasswordHash,
                   EmailConfirmed, PhoneNumberConfirmed, TwoFactorEnabled, LockoutEnabled, AccessFailedCount)
               values (:id, :id, :name, :name, upper(:name), upper(:name), :hash, 1, 0, 0, 0, 0)""",
            {"id": str(uuid.uuid4()), "name": row["name"], "hash": base64.b64encode(hashed).decode()})
