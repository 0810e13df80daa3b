<%-- The page around the forms that come before a session. --%>
@param String title
@param gg.jte.Content content
@template.frame.document(title = title, content = @`
<div class="gate">
  <div class="gate__side">
    <header class="brand">@template.frame.logo()</header>
    <main class="gate__form">${content}</main>
    <footer class="fine-print">Millrace runs on your organisation’s own machines.</footer>
  </div>
  <div class="gate__picture" aria-hidden="true">
    <svg viewBox="0 0 740 900" preserveAspectRatio="xMidYMax slice">
      <path class="scene__stream" d="M-400 386H300A224 224 0 0 1 524 610C524 758 564 868 720 868H1200" opacity="0.95" stroke-dasharray="270 23 411 12 378 19 166 17"/>
      <path class="scene__stream" d="M-400 375H300A235 235 0 0 1 535 610C535 752 575 857 720 857H1200" opacity="0.82" stroke-dasharray="197 23 380 19 334 29 192 30"/>
      <path class="scene__stream" d="M-400 364H300A246 246 0 0 1 546 610C546 746 586 846 720 846H1200" opacity="0.7" stroke-dasharray="267 12 250 25 283 17 339 17"/>
      <path class="scene__stream" d="M-400 353H300A257 257 0 0 1 557 610C557 740 597 835 720 835H1200" opacity="0.57" stroke-dasharray="176 16 367 16 207 12 142 18"/>
      <path class="scene__stream" d="M-400 342H300A268 268 0 0 1 568 610C568 734 608 824 720 824H1200" opacity="0.45" stroke-dasharray="250 17 225 21 300 18 416 33"/>
      <path class="scene__stream" d="M-400 331H300A279 279 0 0 1 579 610C579 728 619 813 720 813H1200" opacity="0.32" stroke-dasharray="244 17 240 24 292 12 324 25"/>
      <path class="scene__stream" d="M-400 320H300A290 290 0 0 1 590 610C590 722 630 802 720 802H1200" opacity="0.2" stroke-dasharray="224 16 275 14 309 21 141 31"/>
      <path class="scene__water" opacity="0.95" d="M300 454Q303.3 429 325.1 405.5A206 206 0 0 1 377.2 419Q350 436.1 340.4 459.3A156 156 0 0 0 300 454Z"/>
      <path class="scene__water" opacity="0.9" d="M340.4 459.3Q350 436.1 377.2 419A206 206 0 0 1 424 445.5Q393.4 454.9 378 474.9A156 156 0 0 0 340.4 459.3Z"/>
      <path class="scene__water" opacity="0.82" d="M378 474.9Q393.4 454.9 424 445.5A206 206 0 0 1 462.3 483.2Q430.3 484.4 410.3 499.7A156 156 0 0 0 378 474.9Z"/>
      <path class="scene__water" opacity="0.72" d="M410.3 499.7Q430.3 484.4 462.3 483.2A206 206 0 0 1 489.6 529.5Q458.4 522.4 435.1 532A156 156 0 0 0 410.3 499.7Z"/>
      <path class="scene__water" opacity="0.62" d="M435.1 532Q458.4 522.4 489.6 529.5A206 206 0 0 1 504 581.3Q475.7 566.4 450.7 569.6A156 156 0 0 0 435.1 532Z"/>
      <path class="scene__water" opacity="0.52" d="M450.7 569.6Q475.7 566.4 504 581.3A206 206 0 0 1 504.5 635.1Q481 613.3 456 610A156 156 0 0 0 450.7 569.6Z"/>
      <path class="scene__water" opacity="0.42" d="M456 610Q481 613.3 504.5 635.1A206 206 0 0 1 491 687.2Q473.9 660 450.7 650.4A156 156 0 0 0 456 610Z"/>
      <path class="scene__water" opacity="0.33" d="M450.7 650.4Q473.9 660 491 687.2A206 206 0 0 1 464.5 734Q455.1 703.4 435.1 688A156 156 0 0 0 450.7 650.4Z"/>
      <path class="scene__water" opacity="0.24" d="M435.1 688Q455.1 703.4 464.5 734A206 206 0 0 1 426.8 772.3Q425.6 740.3 410.3 720.3A156 156 0 0 0 435.1 688Z"/>
      <path class="scene__water" opacity="0.16" d="M410.3 720.3Q425.6 740.3 426.8 772.3A206 206 0 0 1 380.5 799.6Q387.6 768.4 378 745.1A156 156 0 0 0 410.3 720.3Z"/>
      <path class="scene__water" opacity="0.1" d="M378 745.1Q387.6 768.4 380.5 799.6A206 206 0 0 1 328.7 814Q343.6 785.7 340.4 760.7A156 156 0 0 0 378 745.1Z"/>
      <path class="scene__water" opacity="0.05" d="M340.4 760.7Q343.6 785.7 328.7 814A206 206 0 0 1 274.9 814.5Q296.7 791 300 766A156 156 0 0 0 340.4 760.7Z"/>
      <g class="scene__frame"><circle cx="300" cy="610" r="206"/><circle cx="300" cy="610" r="156"/><circle cx="300" cy="610" r="148"/><circle cx="300" cy="610" r="24"/><circle cx="300" cy="610" r="9"/><path d="M302.3 586.1L334.4 466.1M310 588.2L342.2 468.1M321.8 600L441.9 567.8M323.9 607.7L443.9 575.6M319.6 623.9L407.4 711.8M313.9 629.6L401.8 717.4M297.7 633.9L265.6 753.9M290 631.8L257.8 751.9M278.2 620L158.1 652.2M276.1 612.3L156.1 644.4M280.4 596.1L192.6 508.2M286.1 590.4L198.2 502.6M300 454Q303.3 429 325.1 405.5M340.4 459.3Q350 436.1 377.2 419M378 474.9Q393.4 454.9 424 445.5M410.3 499.7Q430.3 484.4 462.3 483.2M435.1 532Q458.4 522.4 489.6 529.5M450.7 569.6Q475.7 566.4 504 581.3M456 610Q481 613.3 504.5 635.1M450.7 650.4Q473.9 660 491 687.2M435.1 688Q455.1 703.4 464.5 734M410.3 720.3Q425.6 740.3 426.8 772.3M378 745.1Q387.6 768.4 380.5 799.6M340.4 760.7Q343.6 785.7 328.7 814M300 766Q296.7 791 274.9 814.5M259.6 760.7Q250 783.9 222.8 801M222 745.1Q206.6 765.1 176 774.5M189.7 720.3Q169.7 735.6 137.7 736.8M164.9 688Q141.6 697.6 110.4 690.5M149.3 650.4Q124.3 653.6 96 638.7M144 610Q119 606.7 95.5 584.9M149.3 569.6Q126.1 560 109 532.8M164.9 532Q144.9 516.6 135.5 486M189.7 499.7Q174.4 479.7 173.2 447.7M222 474.9Q212.4 451.6 219.5 420.4M259.6 459.3Q256.4 434.3 271.3 406"/></g>
    </svg>
    <p class="voice">Keep your files safe.<br><span>Put your machines to work.</span></p>
  </div>
</div>
`)
