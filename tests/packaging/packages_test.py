#!/usr/bin/env python3
"""The Debian packages, and the steps of the Containerfile, which installs them, in a fresh Debian."""

import copy
import os
import platform
import re
import shlex
import shutil
import socket
import subprocess
import unittest
from pathlib import Path

from licences import components_in, licensed_parts
from scratch import BUILD, ONE_STEP, SOURCE, Scratch, need, output_of

# What a container engine gives a process: its own mounts and processes, and the names of other machines.
ENTER = """
mount -t proc proc "$0/proc" && mount --rbind /dev "$0/dev" && mount -t tmpfs tmpfs "$0/tmp" &&
mount --rbind /sys "$0/sys" &&
mount --bind /etc/resolv.conf "$0/etc/resolv.conf" && exec chroot "$0" "$@"
"""


def stage(name: str) -> list[str]:
    """The instructions of a target, those of the stage that it builds on first."""
    text = (SOURCE / "packaging/Containerfile").read_text(encoding="utf-8").replace("\\\n", " ")
    lines = re.split(r"^FROM ", text, flags=re.M)[1:]
    first, *rest = next(part for part in lines if part.splitlines()[0].endswith(f" AS {name}")).splitlines()
    below = first.split()[0]
    return (stage(below) if ":" not in below else []) + [line for line in rest if line and not line.startswith("#")]


def service_words(service: str, key: str) -> list[str]:
    """Returns a list of compose.yaml, such as a command. `service` has the indentation of its line."""
    text = (SOURCE / "packaging/compose.yaml").read_text(encoding="utf-8")
    found = re.search(rf"^{service}:.*?^ +{key}: \[(.*?)\]$", text, re.M | re.S)
    assert found
    return [shlex.split(word)[0].replace("$$", "$") for word in found[1].split(",")]


class Image:
    """A root file system in which the instructions of a target were carried out."""

    def __init__(self, root: Path, packages: Path, target: str, *build_arguments: str) -> None:
        self.root = root
        self.variables = list[str]()
        self.user, self.folder, self.entry = "root", "/", list[str]()
        self.arguments, self.health = list[str](), list[str]()
        (root / "packages").mkdir()
        for line in stage(target):
            word, rest = line.split(maxsplit=1)
            if word == "RUN":
                self.run(*build_arguments, "sh", "-c", rest)
            elif word == "ENV":
                self.variables += rest.split()
            elif word == "COPY":
                *files, folder = rest.split()
                # What another stage has built is here already.
                found = list(packages.parent.glob(files[1].lstrip("/"))) if files[0] == "--from=packages" else files
                for file in found:
                    shutil.copy(SOURCE / file, root / folder.lstrip("/"))
            elif word == "WORKDIR":
                self.folder = rest
            elif word == "USER":
                self.user = rest
            elif word == "ENTRYPOINT":
                self.entry = re.findall(r'"([^"]+)"', rest)
            elif word == "CMD":
                self.arguments = re.findall(r'"([^"]+)"', rest)
            elif word == "HEALTHCHECK":
                self.health = re.findall(r'"([^"]+)"', rest)

    def inside(self, *command: str) -> list[str]:
        return ["unshare", "--mount", "--pid", "--fork", "--kill-child", "sh", "-c", ENTER, str(self.root), "env", "-i",
                "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "LANG=C.UTF-8",
                "DEBIAN_FRONTEND=noninteractive", *self.variables, *command]

    def run(self, *command: str) -> str:
        """As root."""
        return output_of(*self.inside(*command))

    def container(self, *arguments: str) -> list[str]:
        """The command that starts the image as a container."""
        command = shlex.join([*self.entry, *(arguments or self.arguments)])
        return self.inside("su", self.user, "--shell", "/bin/sh", "--command", f"cd {self.folder} && {command}")

    def start(self, *arguments: str) -> str:
        return output_of(*self.container(*arguments))


class Packages(Scratch):
    hospital_image: Image | None = None

    @classmethod
    def setUpClass(cls) -> None:
        need("dpkg-shlibdeps", "help2man")
        super().setUpClass()
        output_of(SOURCE / "scripts/package", "deb", cls.folder / "packages", BUILD)

    def fresh_debian(self) -> Path:
        """Returns a minimal root file system with current package lists, which is made once."""
        need("mmdebstrap")
        system = platform.freedesktop_os_release()
        if system["ID"] != "debian":
            self.skipTest("the images need packages that were built on Debian")
        release = system["VERSION_CODENAME"]
        architecture = next(self.folder.glob("packages/*.deb")).stem.split("_")[-1]
        fresh = self.folder / "fresh"
        if not fresh.exists():
            mirrors = output_of("apt-get", "indextargets", "--format", "$(REPO_URI)", "Origin: Debian",
                                f"Codename: {release}").split()  # this machine's; without one, the default
            # Like Debian's slim images, it has no manuals or translations, and does not sync files.
            output_of("mmdebstrap", "--variant=minbase", "--skip=cleanup/apt/lists",
                      "--dpkgopt=force-unsafe-io",
                      "--dpkgopt=path-exclude=/usr/share/doc/*",
                      "--dpkgopt=path-include=/usr/share/doc/*/copyright",
                      f"--architectures={architecture}", "--skip=check/qemu",
                      '--aptopt=Acquire::Languages "none"', release, fresh, *mirrors[:1])
            (fresh / "etc/hosts").write_text("127.0.0.1 localhost\n", encoding="utf-8")
        return fresh

    def image(self, target: str, *build_arguments: str) -> Image:
        root = self.folder / "-".join(["image", target, *build_arguments])
        output_of("cp", "--archive", self.fresh_debian(), root)
        image = Image(root, self.folder / "packages", target, *build_arguments)
        self.check_licences_and_service(image)
        return image

    def check_licences_and_service(self, image: Image) -> None:
        licences = image.root / "usr/share/licenses"
        self.assertLessEqual({"libgomp.a", "libstdc++.so.6"}, licensed_parts(next(licences.glob("hippocrypt*"))))
        texts = {row["part"]: row["licence"] for row in components_in(licences)}
        self.assertIn("libc6", texts)
        unit = next(image.root.glob("usr/lib/systemd/system/hippocrypt-*.service"))
        programs = re.findall(r"^Exec\w+=(\S+)", unit.read_text(encoding="utf-8"), re.M)
        image.run("ls", "--dereference", *texts.values(), *programs)

    def hospital(self, name: str) -> Image:
        """Returns a copy of the hospital's image, which is built once."""
        built = Packages.hospital_image = self.hospital_image or self.image("hippocrypt")
        image = copy.deepcopy(built)
        image.root = self.folder / name
        output_of("cp", "--archive", built.root, image.root)
        return image

    def test_debian_accepts_them(self) -> None:
        need("lintian")
        packages = list((self.folder / "packages").glob("*.deb"))
        self.assertEqual({package.name.split("_")[0] for package in packages},
                         {"hippocrypt", "hippocrypt-aggregator", "hippocrypt-server", "hippocrypt-dev",
                          "libhippocrypt0.6"})
        self.assertEqual(output_of("lintian", "--allow-root", *packages), "")

    @unittest.skipUnless(os.geteuid() == 0, "only root can make a root file system")
    def test_the_main_job_runs_and_nothing_of_value_is_lost(self) -> None:
        folder = self.folder
        image = self.hospital("root")

        self.assertIn("outcome: finished", image.start("simulate", "three_hospitals", *ONE_STEP))
        self.assertIn("st-anna", image.start("budget", "three_hospitals"))
        image.start("generate", "--model", "data/model", "--adapter", "runs/three_hospitals/adapter", "--prompt", "On",
                    "--max-tokens", "4")

        settings = folder / "root/etc/hippocrypt/site.toml"
        settings.write_text("# mine\n", encoding="utf-8")
        image.run("sh", "-c", "apt-get install --yes --reinstall /packages/hippocrypt_*.deb")
        self.assertEqual(settings.read_text(encoding="utf-8"), "# mine\n")
        said = image.run("apt-get", "purge", "--yes", "hippocrypt")
        self.assertIn("/var/lib/hippocrypt stays", said)
        self.assertTrue(settings.is_file())
        ledgers = folder.glob("root/var/lib/hippocrypt/runs/three_hospitals/hospitals/*/ledger.sqlite")
        self.assertEqual(len(list(ledgers)), 3)

    def split_deployment(self) -> tuple[Image, Image]:
        """Returns the hospital and the server with the files and commands of compose.yaml, for one step."""
        hospital, server = self.hospital("st-anna"), self.image("server")
        hospital.run(*service_words("x-make-split", "entrypoint"))
        shorter = r"s/^(rounds|.*steps.*|.*_tiles) = .*/\1 = 1/; s/^(max_.*_tokens) = .*/\1 = 16/"
        hospital.run("sed", "-Ei", shorter, "/federation/st-anna/federation.toml")
        for party, image in (("st-anna", hospital), ("server", server)):
            output_of("cp", "--archive", "-T", hospital.root / "federation" / party, image.root / "etc/hippocrypt")
        with socket.create_server(("127.0.0.1", 0)) as free:
            server.arguments = [word.replace("blind-server:8441", f"localhost:{free.getsockname()[1]}")
                                for word in service_words("  blind-server", "command")]
        hospital.entry = service_words("  client", "entrypoint")
        hospital.arguments = service_words("x-paired-hospital", "command")
        return hospital, server

    @unittest.skipUnless(os.geteuid() == 0, "only root can make a root file system")
    def test_two_images_pair_and_train_and_a_lost_ledger_is_refused(self) -> None:
        hospital, server = self.split_deployment()
        process = self.enterContext(subprocess.Popen(server.container(), stderr=subprocess.PIPE, text=True))
        self.addCleanup(process.kill)
        self.assertTrue(any("listening on" in line for line in process.stderr or ()))
        admit = copy.copy(server)
        admit.entry = service_words("x-admit", "entrypoint")
        for _ in range(2):  # Every `up` starts it again.
            admit.start(*service_words("x-admit", "command"))
        pairing = "var/lib/hippocrypt-pairing"
        output_of("cp", "--archive", "-T", server.root / pairing, hospital.root / pairing)
        hospital.start()
        self.assertTrue(list(hospital.root.glob("var/lib/hippocrypt/runs/*/adapter/adapter_model.safetensors")))
        self.assertIn("has finished", hospital.start())
        server.run(*server.health)
        keys = server.run("find", "/", "-xdev", "-name", "*.key", "-printf", "%f\n").split()
        self.assertEqual(sorted(keys), ["authority.key", "server.key"])

        hospital.run("find", "/var/lib/hippocrypt", "-mindepth", "1", "-delete")
        refused = subprocess.run(hospital.container(), capture_output=True, text=True, timeout=60, check=False)
        self.assertEqual(refused.returncode, 2)
        self.assertIn("the volume with its privacy ledger is gone", refused.stderr)

    @unittest.skipUnless(os.geteuid() == 0, "only root can make a root file system")
    def test_the_server_finds_a_driver_where_nvidia_mounts_it(self) -> None:
        server = self.image("server", "OPENCL_DRIVER=pocl-opencl-icd")
        # PoCL, which computes on the processor, takes the place of the host's driver.
        server.run("sh", "-c", "rm /etc/OpenCL/vendors/pocl.icd && "
                   "cd /usr/lib/*-linux-gnu && ln -s libpocl.so.2 libnvidia-opencl.so.1")
        server.variables.append("HIPPOCRYPT_OPENCL_DEVICES=all")
        maker = self.hospital("maker")
        with socket.create_server(("127.0.0.1", 0)) as free:
            maker.run("/usr/share/hippocrypt/scripts/make_federation", "/federation",
                      "--owner", "hippocrypt", "--example", "train_one_hospital",
                      "--device", "gpu", "--server", f"localhost:{free.getsockname()[1]}")
        output_of("cp", "--archive", "-T", maker.root / "federation/server",
                  server.root / "etc/hippocrypt")
        server.entry = ["timeout", "300", server.entry[0]]
        process = self.enterContext(subprocess.Popen(
            server.container(), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        self.addCleanup(process.kill)
        said = ""
        for line in process.stdout or ():
            said += line
            if "times as fast as the processor" in line:
                return
        self.fail(f"the server did not use the driver:\n{said}")


class BuildContext(Scratch):
    def test_the_files_that_a_container_build_gets_are_enough_for_the_packages(self) -> None:
        if not (SOURCE / ".git").exists():
            self.skipTest("only git knows which folders belong to the project")
        rules = [line for line in (SOURCE / ".dockerignore").read_text(encoding="utf-8").splitlines()
                 if not line.startswith("#")]
        self.assertEqual(rules[0], "*", "whatever else lies in a clone stays out")
        output_of("cp", "--archive", *(rule.removeprefix("!") for rule in rules[1:]), self.folder)
        configure = stage("packages")[-1].removeprefix("RUN ").split(" && ")[0]
        output_of(*shlex.split(configure), folder=self.folder)
        self.assertTrue((self.folder / "build/release/CPackConfig.cmake").is_file())
        # Sources are found by patterns, so a folder that is missing would only show in the link.
        folders = {path.parts[0] for path in map(Path, output_of("git", "ls-files", "*.cpp", "*.hpp").split())}
        self.assertEqual({name for name in folders if not (self.folder / name).is_dir()}, {"tests", "benchmarks"})


if __name__ == "__main__":
    unittest.main()
