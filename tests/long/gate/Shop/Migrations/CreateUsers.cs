using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace Shop.Migrations;

[DbContext(typeof(Store))]
[Migration("20260101000000_CreateUsers")]
internal sealed class CreateUsers : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql("""
        CREATE TABLE "Users" ("Id" integer PRIMARY KEY, "Email" text NOT NULL); CREATE INDEX by_email ON "Users" ("Email");
        """);
}
