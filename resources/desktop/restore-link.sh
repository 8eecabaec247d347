#!/bin/sh
# rpm runs the old version's removal script after the new one is installed, which takes this link away again.
update-alternatives --install /usr/bin/quorate-desktop quorate-desktop /opt/Quorate/quorate-desktop 100 ||
	ln -sf /opt/Quorate/quorate-desktop /usr/bin/quorate-desktop
