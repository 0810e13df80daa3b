<select class="input push resources__range" id="resource-range" aria-label="Time range of the charts">
  <option value="3600">Last hour</option>
  <option value="900">Last 15 minutes</option>
  <option value="300">Last 5 minutes</option>
</select>
