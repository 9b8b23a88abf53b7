# Releases Orca's packages and its image when you push a tag such as v3.0.0.
# Set these in the repository: the variables NUGET_FEED, IMAGE_REGISTRY, IMAGE_NAME, and IMAGE_USER, and the secrets NUGET_KEY and IMAGE_PASSWORD.
# If a release fails halfway, run its failed jobs again. The feed keeps the packages that it has, so changed code needs a new version.
# If its tests fail, delete the tag. Otherwise, the next release takes it for the last one, and skips what it should have shown.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  # Packs the tag's source, and runs what a release needs of each part. The record only says which of them have run whole.
  test:
    uses: ./.github/workflows/long.yml
    with:
      mode: --release

  release:
    needs: test
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - uses: actions/download-artifact@v5
        with:
          name: packages
          path: artifacts/release
      - name: Leave out the samples
        run: rm -f artifacts/release/Orca.Samples.*
      - name: Push the packages
        env:
          NUGET_FEED: ${{ vars.NUGET_FEED }}
          NUGET_KEY: ${{ secrets.NUGET_KEY }}
        run: dotnet nuget push "artifacts/release/*.nupkg" --source "$NUGET_FEED" --api-key "$NUGET_KEY" --skip-duplicate
      - name: Check that the feed serves the packages
        env:
          NUGET_FEED: ${{ vars.NUGET_FEED }}
          NuGetPackageSourceCredentials_release: Username=orca;Password=${{ secrets.NUGET_KEY }}
        run: |
          version="${GITHUB_REF_NAME#v}" fetched="$(mktemp -d)"
          echo '<configuration><packageSources><add key="release" value="%NUGET_FEED%" /></packageSources></configuration>' >"$fetched/nuget.config"
          # A feed may add its signature.
          contents() { unzip -p "$1" -x .signature.p7s; }
          for package in artifacts/release/*.nupkg; do
            id="$(basename "$package" ".$version.nupkg")"
            until dotnet package download "$id@$version" --configfile "$fetched/nuget.config" --output "$fetched"; do
              [ "$SECONDS" -lt 1200 ] || exit 1
              sleep 30 # A feed may take a while to list a new package.
            done
            cmp <(contents "$package") <(contents "$fetched/${id,,}/$version/${id,,}.$version.nupkg")
          done
      - name: Push the image
        env:
          IMAGE_REGISTRY: ${{ vars.IMAGE_REGISTRY }}
          IMAGE_NAME: ${{ vars.IMAGE_NAME }}
          DOTNET_CONTAINER_REGISTRY_UNAME: ${{ vars.IMAGE_USER }}
          DOTNET_CONTAINER_REGISTRY_PWORD: ${{ secrets.IMAGE_PASSWORD }}
        run: >
          dotnet publish src/Orca.Tool --configuration Release -t:PublishContainer -p:Version="${GITHUB_REF_NAME#v}"
          -p:ContainerRegistry="$IMAGE_REGISTRY" -p:ContainerRepository="$IMAGE_NAME" -p:ContainerImageTag="${GITHUB_REF_NAME#v}"
