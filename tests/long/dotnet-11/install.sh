# shellcheck shell=bash
# For the scripts that need .NET 11.
eleven=11.0.0

# cached_eleven: prints a folder with only the runtimes of .NET 11, and the dotnet command. Call make_work first.
cached_eleven() { cached dotnet-11 "$(hash_files tests/long/dotnet-11/install.sh)" install_eleven; }

# The runtime packs on NuGet have all files of an installation, except for the dotnet command. That one only starts the newest hostfxr.
install_eleven() {
  local only="${1:?}" packs="${work:?}/packs" rid framework pack
  rid="$(dotnet --info | awk '$1 == "RID:" { sub(/.*-/, "linux-", $2); print $2 }')"
  mkdir -p "$packs" "$only/host/fxr/$eleven"
  cat >"$packs/packs.csproj" <<XML
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup><TargetFramework>net10.0</TargetFramework></PropertyGroup>
  <ItemGroup>
    <PackageDownload Include="Microsoft.NETCore.App.Runtime.$rid;Microsoft.AspNetCore.App.Runtime.$rid" Version="[$eleven]" />
  </ItemGroup>
</Project>
XML
  dotnet restore "$packs" --packages "$packs/files" --verbosity quiet || return
  for framework in Microsoft.NETCore.App Microsoft.AspNetCore.App; do
    pack="$packs/files/${framework,,}.runtime.$rid/$eleven/runtimes/$rid"
    mkdir -p "$only/shared/$framework/$eleven"
    find "$pack" -type f -exec mv --target-directory "$only/shared/$framework/$eleven" {} + || return
  done
  mv "$only/shared/Microsoft.NETCore.App/$eleven/libhostfxr.so" "$only/host/fxr/$eleven" && cp --dereference "$(type -P dotnet)" "$only"
}
