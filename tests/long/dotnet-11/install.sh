# shellcheck shell=bash
# For the scripts that need another version of .NET.
eleven=11.0.0
runtime_versions=([8]=8.0.22 [9]=9.0.22 [10]=10.0.0 [11]="$eleven")

# cached_runtime MAJOR: prints a folder with only the runtimes of that version, and the dotnet command. Call make_work first.
cached_runtime() { cached "dotnet-$1" "$(hash_files tests/long/dotnet-11/install.sh)" install_runtime "${runtime_versions[$1]}"; }

# The runtime packs on NuGet have all files of an installation, except for the dotnet command. That one only starts the newest hostfxr.
install_runtime() {
  local version="$1" only="${2:?}" packs="${work:?}/packs-$1" rid framework pack
  rid="$(dotnet --info | awk '$1 == "RID:" { sub(/.*-/, "linux-", $2); print $2 }')"
  mkdir -p "$packs" "$only/host/fxr/$version"
  cat >"$packs/packs.csproj" <<XML
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup><TargetFramework>net10.0</TargetFramework></PropertyGroup>
  <ItemGroup>
    <PackageDownload Include="Microsoft.NETCore.App.Runtime.$rid;Microsoft.AspNetCore.App.Runtime.$rid" Version="[$version]" />
  </ItemGroup>
</Project>
XML
  dotnet restore "$packs" --packages "$packs/files" --verbosity quiet || return
  for framework in Microsoft.NETCore.App Microsoft.AspNetCore.App; do
    pack="$packs/files/${framework,,}.runtime.$rid/$version/runtimes/$rid"
    mkdir -p "$only/shared/$framework/$version"
    find "$pack" -type f -exec mv --target-directory "$only/shared/$framework/$version" {} + || return
  done
  mv "$only/shared/Microsoft.NETCore.App/$version/libhostfxr.so" "$only/host/fxr/$version" && cp --dereference "$(type -P dotnet)" "$only"
}
