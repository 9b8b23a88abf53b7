using System.Text.Json.Nodes;
using Orca.Tests.Tool.Recordings;

namespace Orca.Tests.Tool.Apis;

/// <summary>An API with a store, whose document is in YAML and names another host. A create replaces a row with the same ID.</summary>
internal sealed class PetShop
{
    public const string Document = """
        openapi: 3.0.3
        info: { title: Pets, version: '1' }
        servers: [ { url: 'http://ELSEWHERE/{base}', variables: { base: { default: v2 } } } ]
        security: [ { key: [] } ]
        paths:
          /owners/{login}/pets:
            get: { tags: [ owners ], parameters: [ { name: login, in: path, required: true, schema: { type: string } } ] }
          /owners:
            get: { tags: [ owners ] }
          /pets:
            get:
              tags: [ pets ]
              parameters: [ { name: status, in: query, required: true, schema: { type: string, enum: [ sold, free ] } } ]
              responses:
                '200':
                  description: All
                  content: { application/json: { schema: { type: array, items: { $ref: '#/components/schemas/Pet' } } } }
                  links: { chip: { operationId: getChip, parameters: { code: '$response.body#/0/tag/serial' } } }
            post:
              tags: [ pets ]
              operationId: addPet
              requestBody: { content: { application/json: { schema: { $ref: '#/components/schemas/Pet' } } } }
              responses: { '201': { description: New, content: { application/json: { schema: { $ref: '#/components/schemas/Pet' } } } } }
            delete: { tags: [ pets ], operationId: clear }
          /pets/{petId}:
            parameters: [ { name: petId, in: path, required: true, schema: { type: integer, example: 404 } } ]
            get: { tags: [ pets ], operationId: getPet }
            put: { tags: [ pets ], requestBody: { content: { application/json: { schema: { $ref: '#/components/schemas/Pet' } } } } }
            delete: { tags: [ pets ] }
          /chips/{code}:
            get: { operationId: getChip }
          /owners/{login}:
            delete: { tags: [ owners ], operationId: deleteOwner }
          /reset:
            post: { operationId: reset }
          /broken:
            get: { tags: [ pets ] }
          /away:
            get: {}
        components:
          securitySchemes: { key: { type: apiKey, in: header, name: X-Api-Key } }
          schemas:
            Pet:
              type: object
              example: { id: 7, name: Rex }
              properties:
                id: { type: integer }
                name: { type: string }
                mother: { $ref: '#/components/schemas/Pet' }
        """;

    public Dictionary<string, string> Pets { get; } = new() { ["7"] = "Rex" };

    /// <summary>Gets or sets the host and the port that the document names, and that one operation redirects to.</summary>
    public string Elsewhere { get; set; } = "";

    public SmallApp.Reply Answer(string request) => request.Split(' ', 3) switch
    {
        ["GET", "/openapi.yaml"] => Document.Replace("ELSEWHERE", Elsewhere),
        ["GET", "/v2/owners"] => """{ "count": 1, "results": [ { "id": 3, "motto": "a b", "login": "ada lovelace" } ] }""",
        ["GET", "/v2/owners/ada%20lovelace/pets"] or ["GET", "/v2/chips/S-1"] => "[]",
        ["GET", "/v2/pets?status=sold"] => """[ { "name": "Rex", "id": 7, "tag": { "serial": "S-1" } } ]""",
        ["GET", "/v2/broken"] => new("It broke\n */ \u2028 for open-sesame", 500),
        ["GET", "/v2/away"] => new("", 302, $"http://{Elsewhere}/"),
        ["POST", "/v2/pets", var body] => Save($"{JsonNode.Parse(body)!["id"] ?? 100 + Pets.Count}", body),
        [var method, var path, .. var body] when path.Split('/') is ["", "v2", "pets", var id] && Pets.ContainsKey(id) => method switch
        {
            "PUT" => Save(id, body[0]),
            "DELETE" => new($"{Pets.Remove(id)}", 200),
            _ => "{}",
        },
        _ => new("No such thing", 404),
    };

    private SmallApp.Reply Save(string id, string body)
    {
        Pets[id] = $"{JsonNode.Parse(body)!["name"]}";
        return new($$"""{ "id": {{id}} }""", 201);
    }
}
